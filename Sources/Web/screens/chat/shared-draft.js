import { openDialog } from "../../elements/dialogs.js";
import { make } from "../../elements/make.js";
import { safeName } from "../../files/file-name.js";
import { t } from "../../languages/text.js";
import { go } from "../../wording/route.js";
import { takeShared } from "../../worker/shared.js";
import { loadPanes } from "../panes.js";
import { chooseChats } from "./chat-choice.js";

/**
 * Asks in which chat what another app has shared becomes a draft. Any web page can share, so this never sends.
 *
 * @param {import("../home/home.js").Home} home
 */
export async function offerShared(home) {
    // The dialog needs the style sheets of a chat.
    const [shared] = await Promise.all([takeShared().catch(() => undefined), loadPanes(["chat"])]);
    if (home.isClosed) return;
    if (!shared) {
        const reason = t("Nothing has arrived. Share it again, or attach it in the chat.");
        openDialog(t("Share"), make("p", { class: "hint no", role: "alert" }, reason));
        return;
    }
    const { text, files } = shared;
    await chooseChats(home, {
        title: t("Choose a chat"), deed: t("Add to the draft"), isSingle: true,
        about: [...files.map(({ name }) => safeName(name)), text].filter(Boolean).join(", "),
        async take(chat) {
            const attached = await home.draftFiles.of(chat);
            await home.client.keep(chat, { draft: [home.chats.get(chat)?.draft, text].filter(Boolean).join("\n") });
            if (files.length > 0) home.draftFiles.keep(chat, [...attached, ...files]);
            go("chat", chat);
        },
    });
}
