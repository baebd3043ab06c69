import { base64, call, text } from "./cluster.js";

/** Reads and writes the services of a namespace behind the page's back. */
export function store(namespace) {
    const key = { group: "store.traffic", name: "shop" };
    return {
        register: (service, id, more = {}) =>
            call("discovery/register", {
                namespace,
                instance: {
                    service,
                    id,
                    node: "host",
                    address: "127.0.0.1",
                    ports: [{ number: 8080 }],
                    version: "1",
                    ...more,
                },
            }),
        instances: async () =>
            (await call("discovery/resolve", { namespace, service: "shop", every: true })).instances.map(
                (state) => state.instance,
            ),
        publish: (content, to = key, allow = []) =>
            call("config/publish", {
                namespace,
                allow,
                drafts: [{ key: to, type: "CONFIG_TYPE_YAML", content: base64(content) }],
            }),
        content: async (of = key) => text((await call("config/get", { namespace, key: of })).entry.content),
    };
}

export const row = (page, content) => page.getByRole("row").filter({ hasText: content });
