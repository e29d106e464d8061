import { logFailure } from "../api/api.js";
import { followBlocks, noteBlock, tellBlocks } from "../device/blocks.js";
import { Device } from "../device/device.js";
import { renewLifetimes } from "../device/drafts.js";
import { forget } from "../device/repair.js";
import { addToReport, readLimits } from "../device/reports.js";
import { compose } from "../device/sending.js";
import { systemRandomness } from "../encryption/randomness.js";
import { states } from "../encryption/report.js";
import { DatabaseClosed } from "../history/transaction.js";
import { Commands } from "./commands.js";
import { Connection } from "./connection.js";
import { load } from "./late.js";
import { ReaderCheck } from "./readers.js";

/** How often to look for messages whose time is over. */
const endingPauseMs = 2000;
/** How often to repeat a question about an account or the logins that got no answer. */
const askingPauseMs = 30_000;
/** The backlog is not complete while the keys of one sender are missing. That must not stop messages to others. */
const backlogSilenceMaxMs = 5000;
const backlogMaxMs = 20_000;

/**
 * Holds the keys and the connection, for all tabs.
 *
 * @param {object} options
 * @param {import("../account/account.js").Account} options.account
 * @param {import("../history/database.js").Database} options.database
 * @param {import("../api/api.js").Api} options.api
 * @param {string} options.node
 * @param {(event: import("./client.js").Event) => void} options.share
 * @param {import("./tabs.js").Term} options.term
 * @param {typeof WebSocket} [options.socket]
 * @returns {Promise<import("./tabs.js").Leader>}
 */
export async function lead({ account, database, api, node, share, term, socket }) {
    /** @param {unknown} error */
    const fail = (error) => {
        if (!(error instanceof DatabaseClosed)) console.warn("A change of the history has failed.", error);
    };
    /** @param {import("../history/store.js").Changed} changed */
    const report = (changed) => {
        const count = changed.entries.length + changed.gone.length + changed.chats.length;
        if (count > 0 || changed.hasChores) share({ type: "changed", ...changed });
        if (changed.hasTasks) takeTasks();
        if (changed.hasChores) void commands.settleClaims();
        readers.note(changed.chats);
    };
    // As a step of the device, an answer is stored behind the receipts.
    const readers = new ReaderCheck(api, (take) => connection.ask(({ state }) => {
        for (const answer of take()) state.updates.push({ ...answer, atMs: state.nowMs + state.self.clockMs });
    }), () => device.session.holdsReceipts);
    await database.claim(term.id);
    const records = await loadRecords(database, term.id, () => share({ type: "keysLost" }));
    const device = await Device.open(account, records, systemRandomness, load);
    /** @type {typeof import("./restores.js") | void} */
    let restores;
    /** @type {Promise<any> | undefined} */
    let logins;
    let hasSearchFailed = false;
    const loadRestores = async () => (restores ??= await load("./restores.js").catch(fail));
    const searchOrphans = () => {
        if (!device.state.self.doubtedMs || device.state.link.drainedAtMs === undefined) return;
        logins ??= api.get("devices").catch(() => (logins = undefined));
        void Promise.all([logins, loadRestores()]).then(([answer, code]) => {
            hasSearchFailed = !answer || !code;
            if (answer && code) connection.do(({ state }) => code.markOrphans(state, database, answer.devices));
        });
    };
    const connection = new Connection({
        device, api, node, socket,
        // While a draft waits, the device makes a step each second.
        async begin() {
            const { state, state: { link } } = device;
            const isArriving = link.drainedAtMs === undefined && state.isRecent("backlog", backlogMaxMs)
                && state.isRecent("backlog news", backlogSilenceMaxMs);
            if (!link.awaitsBacklog || isArriving) return;
            link.awaitsBacklog = false;
            await renewLifetimes(state, state.drafts.all, database);
        },
        async prepare(welcome) {
            logins = undefined;
            const { link, nowMs } = device.state;
            link.awaitsBacklog = true;
            link.times.set("backlog", nowMs).set("backlog news", nowMs);
            const { isListed, self: { unlistedAtMs = nowMs } } = device.state;
            if (!isListed) device.state.changeSelf({ unlistedAtMs });
            const { lostMs = [], restores: known = [] } = device.state.self;
            const ends = [0, lostMs[1], ...known.map(({ restoredAtMs }) => restoredAtMs)];
            // Nodes of release 0.7 name only the own home.
            for (const time of welcome.lostTimes ?? [welcome]) {
                if (ends.includes(time.restoredAtMs ?? 0)) continue;
                await loadRestores();
                if (!restores) return false;
                await restores.followRestore(device, database, time, time.restoredAtMs === welcome.restoredAtMs);
            }
            return true;
        },
        tell(action) {
            if (action.type === "drained") {
                // The drafts need not wait for the next second.
                connection.do(() => {});
                failed.splice(0).forEach(transfer);
                void readers.ask();
                void commands.settleClaims();
                const askedAtMs = Math.floor(device.state.nowMs + device.state.self.clockMs);
                api.get("blocks").then(
                    ({ blocked }) => connection.do(({ state }) => followBlocks(state, blocked, askedAtMs)),
                    (error) => logFailure("The nodes have not listed the blocks.", error));
            }
            if (action.type === "drained" || (action.type === "trust" && action.trust.repairs)) {
                repairs = repairs.then(() => commands.repairGroups()).catch(fail);
            }
            if (action.type === "doubted") return searchOrphans();
            if (action.type === "drained" || action.type === "trust") searchOrphans();
            if (action.type === "reconnect") database.isReplaced().then((is) => is && term.end(), () => {});
            if (action.type !== "stop") return share(action);
            // A leader that has slept through its replacement is refused by the database and by the node.
            database.isReplaced().catch(() => false).then((isReplaced) => (isReplaced ? term.end() : share(action)));
        },
        async save(records, updates) {
            if (updates.length > 0) device.state.link.times.set("backlog news", device.state.nowMs);
            report(await database.save(records, updates));
        },
    });
    const commands = new Commands(connection, api, { database, report });

    /** The key of the last task that was begun. A task stays in the database until its result is there. */
    let taken = 0;
    let transfers = Promise.resolve();
    let repairs = Promise.resolve();
    /** Transfers that have failed. The next connection tries them again. */
    const failed = /** @type {(() => Promise<void>)[]} */ ([]);
    const transfer = (/** @type {() => Promise<void>} */ act) => {
        transfers = transfers.then(act).catch((error) => {
            failed.push(act);
            fail(error);
        });
    };
    const takeTasks = () => connection.do(async ({ state }) => {
        const before = new Set(state.drafts.all);
        for (const [key, task] of await database.tasks(taken)) {
            taken = key;
            if ("file" in task || "missed" in task || "history" in task || ("forget" in task && task.release)) {
                const means = { api, database, account, connection, report, share, fail };
                transfer(async () => (await load("./file-tasks.js")).runFileTask(means, key, task));
                continue;
            }
            if ("to" in task) {
                const times = await database.times(task.to, task.content.about);
                if (task.writtenAtMs) times[0] = Math.min(times[0] || Infinity, task.writtenAtMs + state.self.clockMs);
                compose(state, task.to, task.content, times);
            } else if ("forget" in task) forget(state, task.forget);
            else for (const id of task.opened) addToReport(state, task.chat, states.opened, id);
            state.updates.push({ type: "done", key });
        }
        // The backlog may have ended since the author read the lifetime.
        await renewLifetimes(state, state.drafts.all.filter((draft) => !before.has(draft)), database);
    });
    /** @param {{ chat: string, upTo: number }} seen */
    const see = async ({ chat: from, upTo }) => {
        const { changed, streams } = await database.see(from, upTo, readLimits(device.state));
        report(changed);
        for (const [device, stream, n] of streams) connection.tell((s) => s.markRead({ from, device, stream }, n));
    };

    takeTasks();
    connection.open();
    database.change(({ marks }) => marks.doubtUnchecked()).then(report)
        .then(async () => readers.note(await database.chats())).catch(fail);
    const asking = setInterval(() => {
        if (device.session.isOnline) void readers.ask();
        if (hasSearchFailed) searchOrphans();
        void commands.settleClaims();
    }, askingPauseMs);
    const ending = setInterval(() => database.removeEnded(Date.now()).then(report, fail), endingPauseMs);
    return {
        take(command) {
            if (command.tasks) takeTasks();
            if (command.chores) void commands.settleClaims();
            if (command.see) see(command.see).catch(fail);
            if (command.watch) connection.tell((s) => s.watch(command.watch));
            if (command.typing) connection.tell((s, nowMs) => s.type(command.typing, nowMs, command.isRecording));
            if (command.greet) share({ type: "status", isOnline: device.session.isOnline });
            if (command.hasChanged) {
                connection.do(({ state }) => {
                    const changedAtMs = state.nowMs + state.self.clockMs;
                    const [resource, user] = command.path.split("/");
                    state.changeSelf({ changedAtMs });
                    if (resource !== "blocks") return;
                    noteBlock(state, user, command.method === "PUT", changedAtMs);
                    tellBlocks(state);
                });
            }
            if (command.hurry) connection.hurry();
        },
        call(name, values) {
            connection.hurry();
            return /** @type {any} */ (commands)[name](...values);
        },
        isSending: () => device.session.isOnline
            && (device.session.unsentCount > 0 || (device.state.link.awaitsBacklog && device.state.drafts.size > 0)),
        close() {
            clearInterval(ending);
            clearInterval(asking);
            return connection.close();
        },
    };
}

/**
 * Keys that the browser cannot read back are lost. The device then gets new ones, finds that they are not those of its
 * chain, and logs out.
 *
 * @param {import("../history/database.js").Database} database
 * @param {string} term
 * @param {() => void} tellLoss
 * @returns {Promise<Map<string, any>>}
 */
async function loadRecords(database, term, tellLoss) {
    const records = await database.load();
    if (records.has("own") && !records.get("own")) {
        tellLoss();
        await database.retire();
        await database.claim(term);
        return loadRecords(database, term, tellLoss);
    }
    records.delete("leader");
    return records;
}
