import { findFiles, Keeper } from "../../files/keeper.js";
import { noteReturn, noteTo } from "../../files/requests.js";
import { Supplier } from "../../files/supplier.js";
import { Chores } from "../../history/chores.js";
import { writeSheets } from "../../history/search.js";
import { isLinked } from "../../recovery/entries.js";
import { HandingOver } from "../../recovery/handing-over.js";
import { TakingOver } from "../../recovery/taking-over.js";
import { statusCards } from "../list/status-cards.js";
import { Lane } from "./lane.js";

/** @typedef {import("./home.js").Home} Home */
/** @typedef {import("../../history/entry.js").Message} Message */

/** An open chat loads its photos first, and the keeper then finds them. */
const keeperPauseMs = 1500;
const showingPauseMs = 500;
/** In a group, the members answer over this time for each of them, so that few upload the same file. */
const spreadMs = 300;
const spreadMaxMs = 60_000;

/** @param {Home} home @returns {Upkeep} */
export function upkeepOf(home) {
    home.upkeep ??= new Upkeep(home);
    return home.upkeep;
}

/** Does the stored chores while a page is open, and knows how far they are. */
export class Upkeep {
    /** @type {import("../../recovery/handing-over.js").Outgoing[]} */
    outgoing = [];
    /** @type {import("../../recovery/taking-over.js").Incoming[]} */
    incoming = [];
    /** @type {import("../../recovery/handing-over.js").Confirmation[]} */
    confirmations = [];
    /** How many files that wait for room the person has seen. */
    knownUnkept = 0;
    #isShowing = false;
    #home;
    #supplier;
    #tabs;

    /** @param {Home} home */
    constructor(home) {
        const { api, client, user } = home;
        this.#home = home;
        this.keeper = new Keeper(api, client.database);
        this.#supplier = new Supplier(api, client.database);
        this.handingOver = new HandingOver(home);
        this.takingOver = new TakingOver(home, (ids) => this.request(ids));
        this.#tabs = new BroadcastChannel(`roost upkeep ${user}`);
        this.#tabs.onmessage = () => this.#load();
        const show = () => this.show();
        /** @param {string} name @param {() => Promise<number | void>} work */
        const lane = (name, work) => new Lane(`roost ${name} ${user}`, async () =>
            (home.isClosed || home.problem || client.trust.standing !== "listed" ? Infinity : work()), show);
        this.lanes = {
            notes: lane("notes", () => this.#takeNotes()),
            index: lane("index", () => this.#index()),
            files: lane("files", () => this.#keepFiles()),
            supply: lane("supply", () =>
                this.#supplier.pass((to, ids) => this.#tell(to, { type: "supplied files", ids }))),
            out: lane("out", () => this.handingOver.pass(show)),
            in: lane("in", () => this.takingOver.pass(show, this.keeper.unkept.size > 0)),
        };
        home.addEventListener("trust", () => this.wake());
    }

    get cards() {
        return statusCards(this.#home, this);
    }

    wake() {
        for (const [name, lane] of Object.entries(this.lanes)) lane.wake(name === "files" ? keeperPauseMs : 0);
    }

    /** The person has made room, or has changed the budget. */
    retryFiles() {
        this.keeper.unkept.clear();
        this.knownUnkept = 0;
        this.wake();
    }

    /** @param {Uint8Array[]} ids Files that the person wants here, whatever the settings say. */
    async request(ids) {
        await new Chores(this.#home.client.database, "file").add(ids, { isRequested: true, isSupplied: false });
        this.lanes.files.wake();
    }

    /** @param {string} device */
    async handOver(device) {
        await this.handingOver.begin(device);
        // The card "All your chats have arrived" would pass for the result of this transfer.
        for (const old of await this.takingOver.open()) {
            if (old.state === "done" && old.messages === old.all.messages) await this.takingOver.end(old.device);
        }
        this.wake();
        this.show();
    }

    /** The stored state has changed. All tabs show it soon. */
    show() {
        if (this.#isShowing) return;
        this.#isShowing = true;
        setTimeout(() => {
            this.#isShowing = false;
            if (this.#home.isClosed) return this.#tabs.close();
            this.#tabs.postMessage("");
            return this.#load();
        }, showingPauseMs);
    }

    async #load() {
        [this.outgoing, this.incoming, this.confirmations] = await Promise.all(
            [this.handingOver.open(), this.takingOver.open(), this.handingOver.confirmations()]);
        this.#home.note();
    }

    /** @param {string} to @param {Message["content"]} content */
    #tell(to, content) {
        const { database, share } = this.#home.client;
        return share(database.change(async ({ store }) => store.addTask(noteTo(to, content))));
    }

    async #index() {
        const { database } = this.#home.client;
        const chores = new Chores(database, "index");
        for (const chore of await chores.all()) {
            if (chore.key[2] === "files") await findFiles(database).then(() => this.lanes.files.wake());
            else await writeSheets(database);
            await chores.settle(chore);
        }
    }

    async #keepFiles() {
        const { backups, client, user } = this.#home;
        const want = async (/** @type {Uint8Array[]} */ ids) => client.trust.devices.length > 1
            && this.#tell(user, { type: "wanted files", files: ids.map((id) => ({ id })) });
        await this.keeper.pass(want, (id) => {
            backups.plan();
            this.takingOver.noteFile(id);
            this.lanes.in.wake(showingPauseMs);
        });
    }

    async #takeNotes() {
        const chores = new Chores(this.#home.client.database, "note");
        for (const note of await chores.all()) {
            await this.#take(/** @type {any} */ (note));
            await chores.settle(note);
            this.wake();
        }
    }

    /** @param {Message} note */
    async #take(note) {
        const home = this.#home;
        const { chat, author, content, origin: [device] = [] } = note;
        // The thief of a removed device must not write into the history.
        if (author === home.user && !(device && await isLinked(home, device))) return;
        if (content.type === "supplied files") await this.#takeSupplies(note);
        else if (content.type === "wanted files") {
            // An answer shows that this device is online.
            if (author !== home.user && (home.me ?? await home.api.get("me")).privacy.presence === "nobody") return;
            const pauseMs = Math.random() * Math.min(home.membersOf(chat).length * spreadMs, spreadMaxMs);
            await this.#supplier.take(note, pauseMs);
        } else if (device && author === home.user && chat === home.user) {
            await (content.type === "transfer" ? this.takingOver.take(device, content)
                : this.handingOver.takeReport(device, content));
        }
    }

    /** @param {Message} note */
    async #takeSupplies({ chat, author, content }) {
        const { database, share } = this.#home.client;
        /** @type {Uint8Array[][]} */
        const [ids, others] = [[], []];
        for (const id of content.ids) {
            const entries = await database.entriesWith(id);
            // Nobody else can make this device load a file for which it has not asked.
            const isAsked = author === database.user || entries.some((one) => one.chat === chat && one.wantedAtMs);
            if (entries.length > 0) (isAsked ? ids : others).push(id);
        }
        for (const id of ids) await noteReturn(database, id, share);
        await new Chores(database, "file").add(others);
        await new Chores(database, "file").add(ids, { isSupplied: true });
    }
}
