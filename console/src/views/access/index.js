import { View } from "../../core/view.js";
import { pageHeader } from "../../ui/parts.js";

/** The Access view. */
export default class AccessView extends View {
    render() {
        return pageHeader({ title: "Access" });
    }
}

customElements.define("store-access", AccessView);
