// Starts the report of a run. The scripts of its facets are imported before this.

import { begin } from "huddle/frame.js";
import { viewerOfRun } from "huddle/run.js";

begin(viewerOfRun());
