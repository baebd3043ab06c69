import { View } from "../../core/view.js";
import { pageHeader } from "../../ui/parts.js";

/** The Configuration view. */
export default class ConfigurationView extends View {
    render() {
        return pageHeader({ title: "Configuration" });
    }
}

customElements.define("store-config", ConfigurationView);
