package dev.store.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests that the files of the sample data are complete, which the compiler cannot check. */
class SampleFilesTest {
    @Test
    void everyEntryIsCompleteAndEveryEditChangesIt() {
        assertThat(SampleConfiguration.ENTRIES).isNotEmpty().allSatisfy(entry -> {
            assertThat(entry).hasNoNullFieldsOrPropertiesExcept("schema", "canary");
            String content = entry.content();
            for (SampleConfiguration.Edit edit : entry.edits()) {
                assertThat(edit).hasNoNullFieldsOrProperties();
                assertThat(content).contains(edit.from());
                content = content.replace(edit.from(), edit.to());
            }
        });
    }

    @Test
    void keysHaveValuesAndServicesHaveInstances() {
        assertThat(SampleKeys.KEYS).isNotEmpty().noneMatch(key -> key.value().isEmpty());
        assertThat(SampleServices.instances("payments")).hasSize(5);
    }
}
