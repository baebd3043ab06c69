import { View } from "../../core/view.js";
import { pageHeader } from "../../ui/parts.js";

/** The Locks view. */
export default class LocksView extends View {
    render() {
        return pageHeader({ title: "Locks" });
    }
}

customElements.define("store-locks", LocksView);
