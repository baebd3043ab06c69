import { html } from "lit";
import { signOut } from "../core/session.js";
import { hasDrafts } from "../core/unsaved.js";
import { openDialog } from "../ui/dialog.js";

/** Signs out, and asks first if that would lose an edit. */
export function confirmSignOut() {
    if (!hasDrafts()) return signOut();
    return openDialog({
        title: "Discard your drafts?",
        body: () => html`<p>This tab has edits that you have not saved or published. Signing out deletes them.</p>`,
        confirm: "Discard and sign out",
        danger: true,
        local: true,
        submit: signOut,
    });
}
