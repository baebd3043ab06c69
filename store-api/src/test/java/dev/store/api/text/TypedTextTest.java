package dev.store.api.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.store.seeds.Cases;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the parsers for durations, sizes, addresses, UTF-8 files and regular expressions. */
class TypedTextTest {
    @ParameterizedTest
    @CsvSource({
        "250ms, 250",
        "90s, 90000",
        "1h30m, 5400000",
        "0.5s, 500",
        "1.5h, 5400000",
        "5 s, 5000",
        "5S, 5000",
        "PT5S, 5000",
        "5min, 300000",
        "90 minutes, 5400000",
        "1w, 604800000",
        "2 days 3 hours, 183600000",
        ".5s, 500",
        "0, 0",
        "0s, 0"
    })
    void timesAreReadAsPeopleWriteThem(String typed, long millis) {
        assertThat(TimeText.parse(typed)).isEqualTo(Duration.ofMillis(millis));
        assertThat(TimeText.parseSeconds(typed)).isEqualTo(Duration.ofMillis(millis));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "5",
                "-5s",
                "PT-5S",
                "5x",
                "s",
                "5s5",
                "30m1h",
                "1s1s",
                "0.0001s",
                "1e3s",
                "999999999999999w",
                "५s"
            })
    void anInvalidDurationIsRejected(String typed) {
        assertThat(TimeText.parse(typed)).isNull();
    }

    @Test
    void aBareNumberCountsSecondsOnlyWhereSecondsAreMeant() {
        assertThat(TimeText.parseSeconds("5")).isEqualTo(Duration.ofSeconds(5));
        assertThat(TimeText.parseSeconds("0.5")).isEqualTo(Duration.ofMillis(500));
        assertThat(TimeText.parse("5")).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "4096, 4096",
        "64MiB, 67108864",
        "64Mi, 67108864",
        "64 MB, 64000000",
        "64M, 64000000",
        "64_000_000, 64000000",
        "1.5GiB, 1610612736",
        "1kB, 1000",
        "512 kib, 524288",
        "10b, 10",
        "0, 0"
    })
    void sizesAreReadAsPeopleWriteThem(String typed, long bytes) {
        assertThat(SizeText.parse(typed)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-1", "0.5b", "1.0001k", "99999999999999999999", "5x", "MiB", "_5"})
    void anInvalidSizeIsRejected(String typed) {
        assertThat(SizeText.parse(typed)).isNull();
    }

    @Test
    void addressesAreReadAsPeopleCopyThem() {
        assertThat(HostPorts.parse("\"HTTP://A.example:1/\";b:2\r\n 'c:3' [::FFFF:127.0.0.1]:4,a.example:1,", null))
                .extracting(HostPort::toString)
                .containsExactly("a.example:1", "b:2", "c:3", "[::ffff:127.0.0.1]:4");
        assertThat(HostPorts.parse("a [::1]", 7400))
                .containsExactly(new HostPort("a", 7400), new HostPort("::1", 7400));
    }

    @ParameterizedTest
    @CsvSource({
        "https://a:1, TLS is configured separately",
        "dns:///a:1, without dns://",
        "2001:db8::1, in brackets",
        "[x]:1, in brackets",
        "a:0, a port from 1",
        "a:65536, a port from 1",
        "a:-1, a port from 1",
        "a/b:1, host:port",
        "a, host:port",
        ":1, host:port"
    })
    void anInvalidAddressIsRejectedWithTheExpectedForm(String typed, String expected) {
        assertThatThrownBy(() -> HostPorts.parse(typed, null))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("\"" + typed + "\"")
                .hasMessageContaining(expected);
    }

    @Test
    void filesAreTextAsEditorsSaveIt() {
        assertThat(FileText.decode(ByteString.copyFromUtf8("\uFEFFa\r\né"))).isEqualTo("a\r\né");
        assertThat(FileText.decode(ByteString.EMPTY)).isEmpty();
        assertThatThrownBy(() -> FileText.decode(ByteString.copyFrom("a\nCafé", StandardCharsets.ISO_8859_1)))
                .hasMessage("line 2: byte 0xe9 (expected: UTF-8; save it as that, or convert it with iconv)");
        assertThatThrownBy(() -> FileText.decode(ByteString.copyFrom("a", StandardCharsets.UTF_16LE)))
                .hasMessageContaining("line 1: a NUL");
        assertThatThrownBy(() -> FileText.decode(ByteString.copyFrom(new byte[] {'a', (byte) 0xC3})))
                .hasMessageContaining("0xc3");
    }

    @Test
    void addressesRoundTrip() {
        List<String> hosts = List.of("localhost", "10.0.0.1", "::1", "fe80::1%eth0", "a-b.c_d.example", "2001:db8::7");
        List<HostPort> edges = hosts.stream()
                .flatMap(host -> Stream.of(1, 2, 65_534, 65_535).map(port -> new HostPort(host, port)))
                .toList();

        Cases.check(
                300,
                edges,
                random -> new HostPort(Cases.oneOf(random, hosts), 1 + random.nextInt(65_535)),
                address -> assertThat(HostPorts.parse(address.toString(), null)).containsExactly(address));
    }

    @Test
    void noInputCausesAnUnexpectedException() {
        Cases.check(
                500,
                List.of("", " ", "\0", "\uFFFD", "\uFFFF", "9".repeat(300)),
                TypedTextTest::randomText,
                TypedTextTest::checkParsedOrRejected);
    }

    /** Draws ASCII text, or text from the whole Basic Multilingual Plane. */
    private static String randomText(Random random) {
        int bound = random.nextBoolean() ? 0x80 : 0x10000;
        return String.join("", Cases.listOf(random, 300, () -> Character.toString(random.nextInt(bound))));
    }

    private static void checkParsedOrRejected(String typed) {
        Duration time = TimeText.parse(typed);
        Long size = SizeText.parse(typed);

        assertThat(time == null || !time.isNegative()).isTrue();
        assertThat(size == null || size >= 0).isTrue();
        try {
            assertThat(HostPorts.parse(typed, 1)).isNotEmpty();
        } catch (IllegalArgumentException e) {
            assertThat(e).hasMessageContaining("expected: ");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"((a{1000}){1000}){10}", "(([]x)]{100}){100}){100}", "(\\({200}){200}", "(a{5,200}|b){500}"})
    void expressionsThatStandForTooManyCopiesAreRefusedBeforeTheyTakeMemory(String typed) {
        assertThatThrownBy(() -> RegexText.compile(typed)).hasMessageContaining("more than 20000 parts");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"/pay/[0-9]{1,18}", "(a|b){1000}", "\\Q(\\E{3}", "[[:alpha:]()]{20}", "x{,3}", "a{2}b{1000}"})
    void otherExpressionsAreReadAsTheyAre(String typed) {
        assertThat(RegexText.compile(typed).pattern()).isEqualTo(typed);
    }
}
