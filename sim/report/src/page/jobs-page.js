// Starts the report of jobs, frameworks or entities.

import { begin } from "huddle/frame.js";
import { chooseViewer } from "huddle/jobs-viewer.js";

begin(chooseViewer());
