package dev.store.api.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.charset.Charset;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@link FileText}. */
class FileTextTest {
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aFileWithAByteOrderMarkReadsLikeOneWithout(String charset) throws IOException {
        byte[] file = "\uFEFFgrüße: €\r\n".getBytes(Charset.forName(charset));
        assertThat(FileText.decode(ByteString.copyFrom(file))).isEqualTo("grüße: €\r\n");
        assertThat(FileText.decodeSecret(file)).isEqualTo("grüße: €\r\n");
    }

    @ParameterizedTest
    @CsvSource({"610ae4, line 2: byte 0xe4", "61006200, line 1: a NUL", "fffe0a0061, line 2: damaged UTF-16"})
    void anErrorNamesItsLineAndCauseExceptInASecret(String hex, String message) {
        ByteString file = ByteString.fromHex(hex);
        assertThatThrownBy(() -> FileText.decode(file)).hasMessageStartingWith(message);
        assertThatThrownBy(() -> FileText.decodeSecret(file.toByteArray()))
                .hasMessage("not text (expected: UTF-8)")
                .hasNoCause();
    }
}
