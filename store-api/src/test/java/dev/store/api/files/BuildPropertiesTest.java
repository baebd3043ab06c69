package dev.store.api.files;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests reading the properties that the build writes. */
class BuildPropertiesTest {
    @Test
    void returnsWhatTheBuildWrote() {
        assertThat(BuildProperties.get(BuildPropertiesTest.class, "version")).isEqualTo("1.2.3");
    }

    @Test
    void aValueThatTheBuildDidNotFillInIsUnknown() {
        assertThat(BuildProperties.get(BuildPropertiesTest.class, "empty")).isEqualTo("unknown");
        assertThat(BuildProperties.get(BuildPropertiesTest.class, "unfiltered")).isEqualTo("unknown");
        assertThat(BuildProperties.get(BuildPropertiesTest.class, "absent")).isEqualTo("unknown");
        assertThat(BuildProperties.get(Test.class, "version")).isEqualTo("unknown");
    }
}
