import { toast } from "../../elements/dialogs.js";
import { icon, make } from "../../elements/make.js";
import { action, button, section } from "../../elements/parts.js";
import { isRecoveryCode } from "../../encryption/chain.js";
import { t } from "../../languages/text.js";
import { go } from "../../wording/route.js";
import { deviceTitle, explain } from "../../wording/words.js";
import { stored } from "../home/watch.js";
import { askPassword, changePassword, signOnOf } from "../login/proof.js";
import { backupsIfKnown, drawDeletion } from "../settings/backup-choice.js";
import { choosePassword, isCodeProtected } from "../settings/code-proof.js";
import { askForOldChats } from "../settings/old-chats.js";
import { showNewCode } from "../settings/recovery.js";
import { askOperator } from "./locked-out.js";
import { beginTakingBack, endTakingBack } from "./progress.js";

/** @typedef {import("../home/home.js").Home} Home */

/**
 * Who can get in, by fresh answers of the nodes and by the signed chain.
 *
 * @param {Home} home
 */
async function accessTo({ api, client, account }) {
    const chain = [...(await client.ownChain()).devices.keys()].map(String);
    /** @type {{ devices: { device: string, name?: string }[], passwordMark?: string }} */
    const { devices, passwordMark } = await api.get("devices");
    const others = [...new Set([...chain, ...devices.map(({ device }) => device)])]
        .filter((id) => id !== account.device && !isRecoveryCode(id));
    const titles = others.map((id) => deviceTitle(devices.find(({ device }) => device === id)?.name ?? ""));
    return { others, titles, passwordMark, code: chain.find(isRecoveryCode) ?? "" };
}

/** @param {string} title @param {string} fact */
const finished = (title, fact) => section(title, [make("div", { class: "row done" }, icon("shield"),
    make("span", { class: "grow soft" }, fact), make("span", { class: "count" }, t("Done")))]);

/**
 * Takes an account back from a linked device. A step opens again if the thief undoes it.
 *
 * @param {Home} home
 * @param {() => Promise<unknown>} reload
 */
export async function theftPage(home, reload) {
    const { api, client, watch } = home;
    const [{ others, titles, passwordMark, code }, signOn] = await Promise.all([accessTo(home), signOnOf(api)]);
    const [own, { sinceMs = Infinity, code: oldCode = code }] = [stored("password"), stored("theft")];
    // Whoever has logged in since knows the new password too.
    const isPasswordOwn = own.mark === passwordMark && own.atMs >= Math.max(sinceMs, watch.known.loginAtMs ?? 0);
    const isCodeOwn = code !== oldCode && code === client.trust.code && !client.trust.isCodeUnknown;
    /** @param {string} symbol @param {string} text @param {() => unknown} act */
    const step = (symbol, text, act) => action({
        symbol, text,
        act: () => Promise.resolve(beginTakingBack(code)).then(act).catch((error) => toast(explain(error))),
    });
    const [first, second, third] =
        [t("1. Set a new password"), t("2. Log out all other devices"), t("3. Make a new recovery code")];
    const renewal = isCodeProtected(passwordMark)
        ? section(third, [step("key", t("I have a recovery code"), () => choosePassword(home, reload, true))],
            t("First set the password again, with your present code. Without it, wait three days or ask for your "
                + "account back."))
        : section(third,
            [step("key", code ? t("Replace the code") : t("Make a code"),
                async () => showNewCode(home, await backupsIfKnown(home), reload, true))],
            code && t("Whoever has the present code can take your account again."));
    return [
        signOn.connected && make("div", { class: "set" }, make("p", { class: "hint no" },
            t("Secure your login at {provider} too. Roost cannot check that.", { provider: signOn.label }))),
        isPasswordOwn ? finished(first, t("The present password was set in this browser.")) : section(first, [
            step("lock", signOn.hasPassword ? t("Change password") : t("Add a password"),
                () => changePassword(api, signOn, reload)),
            signOn.hasPassword && step("key", t("My password no longer works"), () => choosePassword(home, reload)),
        ]),
        others.length === 0 ? finished(second, t("Only this browser is logged in.")) : section(second,
            [step("leave", t("Log out my other devices"), () => logOutOthers(home, reload))], titles.join(" · ")),
        isCodeOwn ? finished(third, t("Your new code has replaced all earlier ones.")) : renewal,
        drawChecklist(home),
        section("", [step("users", t("Ask for your account back"), () => askOperator(home.user))],
            t("If a step is refused, or somebody keeps getting in.")),
        make("div", { class: "set" }, button(t("Done"), () => {
            endTakingBack(home);
            go("");
        }, isPasswordOwn && others.length === 0 && isCodeOwn ? "btn main" : "btn")),
    ];
}

/** @param {Home} home */
const drawChecklist = (home) => section(t("4. Check what was changed"), [
    action({ symbol: "again", text: t("Bring back lost chats"), act: () => askForOldChats(home) }),
    action({ symbol: "user", text: t("Profile"), act: () => go("settings", "profile") }),
    action({ symbol: "eye", text: t("Privacy"), act: () => go("settings", "privacy") }),
    action({ symbol: "block", text: t("Blocked people"), act: () => go("settings", "blocked") }),
    home.mayInvite && action({ symbol: "invite", text: t("Invite somebody"), act: () => go("settings", "invite") }),
], t("Look at the members and links of your groups too. Warn your contacts: you may never see what was written in "
    + "your name."));

/** @param {Home} home @param {() => Promise<unknown>} reload */
async function logOutOthers(home, reload) {
    const all = await backupsIfKnown(home);
    const lost = all.filter((one) => one.device !== home.account.device && one.needsOldCode);
    await askPassword(home.api, {
        title: t("Log out my other devices"), deed: t("Log them out"), more: [drawDeletion(lost)],
        text: t("A thief can give a device any name, so all of them go. You can add your own again afterwards."),
        act: async (password) => {
            const { others } = await accessTo(home);
            for (const device of others) {
                await home.client.removeDevice(device, password).catch((error) => {
                    if (error.code !== "UNKNOWN_DEVICE") throw error;
                });
            }
            home.watch.knowLogins(others);
            await reload();
        },
    });
}
