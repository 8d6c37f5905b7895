// Starts the page of one or two profiles.

import { byId, readColors, readData } from "huddle/basics.js";
import { followPrinting } from "huddle/print.js";
import { addProfile, drawProfile } from "huddle/profile.js";

const data = readData();
const names = data.profiles.map(({ name }) => name).join(" and ");
byId("title").textContent = names;

if (!data.profiles[0].is_run) {
  byId("profile-title").textContent = "Where time goes";
}

document.title = `${names} · Huddle profile`;
readColors();
addProfile(data);

const redraw = () => {
  readColors();
  drawProfile();
};

window
  .matchMedia("(prefers-color-scheme: dark)")
  .addEventListener("change", redraw);

followPrinting(redraw);
drawProfile();
byId("charts").dataset.drawn = "";
