// A cluster of one node, for tests.

import { spawn } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";

const pause = (/** @type {number} */ ms) => new Promise((resolve) => setTimeout(resolve, ms));

export class TestNode {
    #roost;
    #listen;
    #peerListen;
    #log = "";
    /** @type {any} */
    #process;

    /** @param {string} roost @param {string} directory @param {number} port */
    constructor(roost, directory, port) {
        this.#roost = roost;
        this.directory = directory;
        this.#listen = `127.0.0.1:${port}`;
        this.#peerListen = `127.0.0.1:${port + 1}`;
        this.url = `http://${this.#listen}`;
    }

    /**
     * Starts a node that is ready for clients.
     *
     * @param {string} roost The path of the program.
     * @param {number} port The first of two, unless ROOST_CLUSTER_PORT names another.
     */
    static async open(roost, port) {
        const first = Number(process.env.ROOST_CLUSTER_PORT ?? port);
        const node = new TestNode(roost, await mkdtemp(join(tmpdir(), "roost-web-")), first);
        try {
            node.start();
            await node.until("the node runs", async () => (await node.#status("/livez")) === 200);
            const words = ["init", "--data", node.#data, "--expect", "1", "--slots", "64"];
            const init = spawn(roost, words, { stdio: "ignore" });
            const code = await new Promise((resolve) => init.once("exit", resolve).once("error", resolve));
            if (code !== 0) throw new Error(`roost init ended with ${code}`);
            await node.until("the node is ready", async () => (await node.#status("/readyz")) === 200);
            return node;
        } catch (error) {
            console.error(node.#log);
            await node.close();
            throw error;
        }
    }

    get #data() {
        return join(this.directory, "data");
    }

    start() {
        const node = spawn(this.#roost, [
            "node", "--name", "web", "--data", this.#data, "--listen", this.#listen, "--peer-listen", this.#peerListen,
            // Hashes of passwords wait for idle processors, and a busy machine has few.
            "--admin-listen", "127.0.0.1:0", "--password-cost", "4",
            // The scenarios together make more than the 200 accounts of a burst.
            "--accounts-per-minute", "1000",
        ], { stdio: ["ignore", "pipe", "pipe"] });
        for (const output of [node.stdout, node.stderr]) {
            output.on("data", (/** @type {any} */ data) => (this.#log = (this.#log + data).slice(-20_000)));
        }
        node.on("error", (/** @type {Error} */ error) => (this.#log += `${this.#roost} does not start: ${error}\n`));
        this.#process = node;
    }

    get #isRunning() {
        const { pid, exitCode, signalCode } = this.#process;
        return pid !== undefined && exitCode === null && signalCode === null;
    }

    /** Ends the process as a crash does. */
    async kill() {
        if (!this.#isRunning) return;
        const ended = new Promise((resolve) => this.#process.once("exit", resolve));
        this.#process.kill("SIGKILL");
        await ended;
    }

    /** Ends the process and deletes its data. */
    async close() {
        await this.kill();
        await rm(this.directory, { recursive: true, force: true });
    }

    /**
     * Waits for a condition, and fails at once if the node has ended by itself.
     *
     * @param {string} what
     * @param {() => unknown} condition
     */
    async until(what, condition, seconds = 120) {
        for (const end = Date.now() + seconds * 1000; Date.now() < end; await pause(20)) {
            if (await condition()) return;
            if (!this.#isRunning) throw new Error(`the node has ended: ${this.#log}`);
        }
        throw new Error(`not within ${seconds} s: ${what}`);
    }

    /** @param {string} path */
    async #status(path) {
        try {
            return (await fetch(`${this.url}${path}`, { headers: { Connection: "close" } })).status;
        } catch {
            // Nobody listens yet.
            return 0;
        }
    }
}
