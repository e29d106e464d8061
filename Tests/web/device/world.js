// One real node, and the people of a test.

import { Person } from "../person.js";
import { same, test } from "../suite.js";
import { TestNode } from "../test-node.js";

export const roost = process.argv[2] ?? ".build/release/roost";
export const node = await TestNode.open(roost, 18_200);

/** @type {Person[]} */
const people = [];
let count = 0;
/** A correct client gets none of these. */
const mistakes = ["BAD_FRAME", "BAD_NUMBER", "BAD_ACK", "SEQ_REUSED", "BODY_TOO_LARGE", "STOPPED 0"];

/**
 * A test in which no decryption fails, unless it has faults.
 *
 * @param {string} name
 * @param {() => Promise<void>} act
 */
export function scenario(name, act, { hasFaults = false } = {}) {
    test(name, async () => {
        try {
            await act();
            for (const { name, failures, errors } of people) {
                if (!hasFaults) same(failures, {}, `failures of ${name}`);
                same(errors.filter(({ code }) => mistakes.includes(code)), [], `errors of ${name}`);
            }
        } catch (error) {
            for (const { name, texts, events, failures, errors, trust: { standing, held } } of people) {
                console.log(name, standing, held, texts.slice(-5), events, failures, errors.slice(-3));
            }
            throw error;
        } finally {
            for (const person of people.splice(0)) await person.close();
        }
    });
}

/** @param {string} what @param {() => unknown} condition */
export const until = (what, condition) => node.until(what, condition, Number(process.env.PATIENCE_S ?? 120));

/** @param {string} name */
export const unique = (name) => `${name}${count++}`;

/** @param {"users" | "sessions"} resource @param {string} name @returns {Promise<Person>} It is not started yet. */
export async function enter(resource, name) {
    const person = await Person.enter(node.url, resource, name);
    people.push(person);
    return person;
}

/** @param {...string} names */
export const signUp = (...names) => Promise.all(names.map(async (name) => {
    const person = await (await enter("users", unique(name))).start();
    await until(`${name} has keys`, () => person.isReady);
    return person;
}));

/** @param {{ name: string }} person */
export async function logIn({ name }) {
    const person = await (await enter("sessions", name)).start();
    await until("the device knows that it must be linked", () => person.trust.standing === "unlinked");
    return person;
}

/** @param {Person} old @param {Person} [waiting] */
export async function link(old, waiting) {
    const person = waiting ?? (await logIn(old));
    await old.commands.addDevice((await person.commands.startLinking()).code);
    await person.skip(2000);
    await until("the device is linked", () => person.isReady);
    return person;
}

/** @param {Person} from @param {string} to @param {string} text @param {...Person} readers */
export async function tell(from, to, text, ...readers) {
    from.say(to, text);
    await until(`"${text}" arrives`, () => readers.every(({ texts }) => texts.includes(text)));
}

/** @param {...Person} some */
export const rest = (...some) => until("everything is sent", () => some.every(({ isIdle }) => isIdle));

/**
 * Gives a device every chance to send its draft: the nodes have answered all questions, and a further step has ended.
 *
 * @param {Person} person
 */
export async function triesToSend(person) {
    const { drafts, link } = person.device.state;
    await until("the draft needs no more answers", () => drafts.size + person.sends.length && link.fetching.size === 0);
    await person.skip(1000);
}

/** @param {string} code @param {Promise<unknown>} promise */
export const fails = async (code, promise) => same(await promise.then(() => "", (error) => error.code), code);

/**
 * Changes the next ordinary message on its way to a device.
 *
 * @param {Person} person
 * @param {(message: any) => unknown} forge
 */
export function forgeOnce(person, forge, kind = "") {
    person.forgeFrame = ({ message }) => {
        if (!message || (message.kind ?? "") !== kind || message.body.length < 8) return;
        person.forgeFrame = () => {};
        forge(message);
    };
}

/** @param {any} message Its first slot has an opening. The sealed key behind that is overwritten. */
export const damage = (message) => (message.body = btoa(atob(message.body).replace(/(?<=^.{1190}).{4}/s, "oops")));
