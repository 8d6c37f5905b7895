// Starts the report of a request.

import { begin } from "huddle/frame.js";
import { REQUEST_VIEWER } from "huddle/request.js";

begin(REQUEST_VIEWER);
