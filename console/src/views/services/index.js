import { View } from "../../core/view.js";
import { pageHeader } from "../../ui/parts.js";

/** The Services view. */
export default class ServicesView extends View {
    render() {
        return pageHeader({ title: "Services" });
    }
}

customElements.define("store-services", ServicesView);
