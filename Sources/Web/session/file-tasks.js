import { Refusal } from "../api/api.js";
import { compose } from "../device/sending.js";
import { groupOf } from "../device/state.js";
import { downloadFile } from "../files/download.js";
import { forgetFile } from "../files/file-cache.js";
import { answerFileRequest, releaseFile, tellOfMiss } from "../files/requests.js";
import { deleteFile } from "../files/upload.js";

// The leader's tasks that concern a file.

/**
 * @typedef {object} Means
 * @property {import("../api/api.js").Api} api
 * @property {import("../history/database.js").Database} database
 * @property {import("../account/account.js").Account} account
 * @property {import("./connection.js").Connection} connection
 * @property {(changed: import("../history/store.js").Changed) => void} report
 * @property {(event: import("./client.js").Event) => void} share
 * @property {(error: unknown) => void} fail
 */

/**
 * Rejects if the task must be tried again.
 *
 * @param {Means} means
 * @param {number} key
 * @param {import("../history/store.js").Task} task
 * @returns {Promise<void>}
 */
export async function runFileTask(means, key, task) {
    const { api, database, account, connection, report } = means;
    const answer = "file" in task && await answerFileRequest(api, database, account, task);
    const membersOf = (/** @type {string} */ group) =>
        connection.ask(({ state }) => groupOf(state, group)?.members.members ?? []);
    const changed = "missed" in task && await tellOfMiss(database, account, task, membersOf);
    if (changed) report(changed);
    if ("history" in task) await loadHistory(means, task.history);
    if ("release" in task && task.release) await releaseFile(api, database, account, task.release);
    connection.do(({ state }) => {
        if (answer && "file" in task && !task.isUnasked) compose(state, task.from, answer);
        state.updates.push({ type: "done", key });
    });
}

/** @param {Means} means @param {import("../history/body.js").NamedFile} file From release 0.7. */
async function loadHistory({ api, database, report, share, fail }, file) {
    // This fails in a service worker, so the task stays for a page.
    const { readFormerHistory } = await import("../history/former-history.js");
    try {
        await readFormerHistory(database, `${file.id}`, await downloadFile(api, file), report);
        await forgetFile(file.id);
        share({ type: "history" });
        // If this fails, the file ends by itself.
        await deleteFile(api, file.id).catch(fail);
    } catch (error) {
        if (error instanceof Refusal && error.code !== "MEDIA_GONE") throw error;
        fail(error);
    }
}
