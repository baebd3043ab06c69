import { View } from "../../core/view.js";
import { pageHeader } from "../../ui/parts.js";

/** The Overview view. */
export default class OverviewView extends View {
    render() {
        return pageHeader({ title: "Overview" });
    }
}

customElements.define("store-overview", OverviewView);
