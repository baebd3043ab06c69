import { View } from "../../core/view.js";
import { pageHeader } from "../../ui/parts.js";

/** The Events view. */
export default class EventsView extends View {
    render() {
        return pageHeader({ title: "Events" });
    }
}

customElements.define("store-events", EventsView);
