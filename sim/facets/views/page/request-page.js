// The viewer of a request.

import { REQUEST_VIEWER } from "huddle/request.js";
import { extendViewer } from "huddle/run.js";

extendViewer(() => REQUEST_VIEWER);
