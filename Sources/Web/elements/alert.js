import { openDialog } from "./dialogs.js";
import { make } from "./make.js";

/** @param {string} title What has failed. @param {string} reason */
export const openAlert = (title, reason) => openDialog(title, make("p", { class: "hint no", role: "alert" }, reason));
