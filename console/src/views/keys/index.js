import { View } from "../../core/view.js";
import { pageHeader } from "../../ui/parts.js";

/** The Keys view. */
export default class KeysView extends View {
    render() {
        return pageHeader({ title: "Keys" });
    }
}

customElements.define("store-keys", KeysView);
