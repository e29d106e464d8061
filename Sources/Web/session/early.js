import * as asking from "../device/asking.js";
import * as formerHolders from "../device/former-holders.js";
import * as preview from "../device/preview.js";
import * as recovery from "../device/recovery.js";
import * as safetyNumber from "../encryption/safety-number.js";
import * as files from "../files/requests.js";
import * as claims from "./claims.js";
import * as fileTasks from "./file-tasks.js";
import * as groupRepair from "./group-repair.js";
import { provide } from "./late.js";
import * as linking from "./linking.js";
import * as newMembers from "./new-members.js";
import * as restores from "./restores.js";

// Importing this loads at once what late.js would load later. Neither a service worker nor a bundler can follow that.

provide({
    "./claims.js": claims, "./file-tasks.js": fileTasks, "./group-repair.js": groupRepair,
    "../device/asking.js": asking, "../device/former-holders.js": formerHolders, "../device/preview.js": preview,
    "./linking.js": linking, "./new-members.js": newMembers, "./restores.js": restores,
    "../device/recovery.js": recovery, "../encryption/safety-number.js": safetyNumber, "../files/requests.js": files,
});
