package dev.store.server.node.console.api;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.StoreException;
import dev.store.api.v1.LeaseKeepAliveRequest;
import dev.store.api.v1.RangeRequest;
import dev.store.server.testing.Fuzz;
import dev.store.server.testing.SampleRequest;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares the parser of JSON requests with protobuf's own, on valid and on damaged input. */
class RequestParserFuzzTest {
    private static final Message RANGE = RangeRequest.getDefaultInstance();

    @Test
    void readsWhatProtobufPrintsForEveryMethod() throws Exception {
        for (ApiMethod method : ApiMethods.onClassPath().all()) {
            Message sample = SampleRequest.about("ä<\"", method.proto().getInputType());
            String savedOnWindows =
                    "\uFEFF" + JsonFormat.printer().print(sample).replace("\n", "\r\n");

            assertThat(parse(method.emptyRequest(), savedOnWindows).toByteString())
                    .as(method.path())
                    .isEqualTo(sample.toByteString());
        }
    }

    @Test
    void damagedInputIsRefusedOrMeansWhatItMeansToProtobuf() {
        List<String> samples = List.of(
                "{\"namespace\": \"shop\", \"range\": {\"keys\": {\"prefix\": \"YQ==\"}, \"limit\": 1e2, \"keysOnly\": true}}",
                "{\"range\": {\"sort_by\": \"SORT_TARGET_VALUE\", \"sortOrder\": 1, \"revision\": \"12\"}, \"read\": null}");
        Fuzz.damage(samples, damaged -> {
            // Encoding replaces the halves of a surrogate pair that the damage has split.
            String text = new String(damaged.getBytes(UTF_8), UTF_8);
            try {
                Message parsed = parse(RANGE, text);
                Message.Builder expected = RANGE.newBuilderForType();
                JsonFormat.parser().merge(text.contains("{") ? text : "{}", expected);
                assertThat(parsed).isEqualTo(expected.build());
            } catch (StoreException e) {
                assertThat(e.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
            }
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"range": {"limt": 1}}                          | range.limt: unknown field
            {"range": {"limit": 1.5}}                       | range.limit: 1.5 (expected: an integer
            {"range": {"limit": 9223372036854775808}}       | range.limit: 9223372036854775808 (expected
            {"range": {"keys": {"key": "my key"}}}          | range.keys.key: invalid base64
            {"range": {"keys": {"key": "", "prefix": ""}}}  | range.keys.prefix: set together with key
            {"range": {"sortBy": "value"}}                  | expected: one of SORT_TARGET_KEY
            {"namespace": "a",}                             | at line 1, column 19
            {} {}                                           | more than one JSON value
            """)
    void anErrorNamesThePlace(String json, String message) {
        assertThatThrownBy(() -> parse(RANGE, json))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining(message);
    }

    @Test
    void otherEncodingsAndTooManyValuesAreRefused() {
        String many = "{\"leaseIds\": [" + "1,".repeat(RequestParser.MAX_VALUES) + "1]}";

        assertThatThrownBy(() -> RequestParser.parse(RANGE, "{}".getBytes(UTF_16)))
                .hasMessageContaining("expected: JSON in UTF-8");
        assertThatThrownBy(() -> parse(LeaseKeepAliveRequest.getDefaultInstance(), many))
                .hasMessageContaining("too many JSON values");
    }

    private static Message parse(Message type, String json) {
        return RequestParser.parse(type, json.getBytes(UTF_8));
    }
}
