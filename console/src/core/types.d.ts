// The types of the JSON API. `npm run types` generates target/api.d.ts from the server's OpenAPI document.
import type { components, paths } from "../../target/api.js";

declare global {
    /** A message or enum of store.v1 as responses contain it, such as `Api<"KeyValue">`. */
    type Api<Name extends keyof components["schemas"]> = components["schemas"][Name];

    /** A method, such as "kv/get". */
    type Method = {
        [Path in keyof paths]: Path extends `/api/v1/${infer S}/${infer M}` ? `${S}/${M}` : never;
    }[keyof paths];

    /** A message in which every field may be left out, as in a request. */
    type Sparse<T> = T extends readonly (infer Item)[]
        ? Sparse<Item>[]
        : T extends object
          ? { [K in keyof T]?: Sparse<T[K]> }
          : T;

    type ApiRequest<M extends Method> = Sparse<Body<NonNullable<Operation<M>["requestBody"]>>>;

    /** The response of a unary method, or one event of a streaming method. */
    type ApiResponse<M extends Method> = Body<Operation<M>["responses"][200]>;
}

type Operation<M extends Method> = NonNullable<paths[`/api/v1/${M}`]["post"]>;
type Body<T> = T extends { content: infer Content } ? Content[keyof Content] : never;
