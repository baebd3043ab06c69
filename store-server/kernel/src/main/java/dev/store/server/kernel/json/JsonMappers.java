package dev.store.server.kernel.json;

import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonFactoryBuilder;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.core.util.JsonRecyclerPools;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * Builds the server's JSON parsers and writers. Clients and stored data depend on which input they accept and on the
 * bytes that they write, so these settings do not follow Jackson's defaults.
 */
public final class JsonMappers {
    private static final int MAX_DEPTH = 1_000;
    private static final int MAX_STRING_CHARACTERS = 20_000_000;

    public static final JsonMapper DEFAULT = mapper(limits()).build();

    private JsonMappers() {}

    /** The default limits of a parser. */
    public static StreamReadConstraints.Builder limits() {
        return StreamReadConstraints.builder().maxNestingDepth(MAX_DEPTH).maxStringLength(MAX_STRING_CHARACTERS);
    }

    /** A factory that escapes characters above U+FFFF when it writes bytes. */
    public static JsonFactoryBuilder factory(StreamReadConstraints.Builder limits) {
        return JsonFactory.builder()
                .streamReadConstraints(limits.build())
                .streamWriteConstraints(StreamWriteConstraints.builder()
                        .maxNestingDepth(MAX_DEPTH)
                        .build())
                .disable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
                // The default pool is unbounded, and the garbage collector cannot reclaim its buffers.
                .recyclerPool(JsonRecyclerPools.threadLocalPool());
    }

    /** A mapper that ignores any text after the first value. */
    public static JsonMapper.Builder mapper(StreamReadConstraints.Builder limits) {
        return JsonMapper.builder(factory(limits).build()).disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
    }
}
