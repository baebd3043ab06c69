package dev.store.cli.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests how FreeMarker is set up. */
class FileTemplateTest {
    private static String render(String text) throws IOException {
        return FileTemplate.parse("t.ftlh", text).render(Map.of("port", 8080L, "on", true, "text", "<hunter2&>"));
    }

    @Test
    void valuesAndLineEndsAreWrittenAsTheyAre() throws IOException {
        assertThat(render("${port} ${on} ${text}\r\n$host #{x}")).isEqualTo("8080 true <hunter2&>\r\n$host #{x}");
    }

    @Test
    void errorsNameTheirPosition() {
        assertThatThrownBy(() -> render("a\n\t${nothing}"))
                .hasMessage("template t.ftlh, line 2, column 4: nothing has no value");
        assertThatThrownBy(() -> render("a\n<#lst x>"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("template t.ftlh, line 2, column");
    }

    @Test
    void theRolloutStatusQuotesNoValueIfASecretIsInvolved() {
        assertThatThrownBy(() -> render("${text?number}")).isInstanceOfSatisfying(Rejection.class, rejection -> {
            assertThat(rejection.published(false)).contains("hunter2");
            assertThat(rejection.published(true)).contains("line 1").doesNotContain("hunter2");
        });
    }

    @Test
    void filesAndJavaObjectsAreOutOfReach() {
        for (String text : List.of(
                "<#include 'pom.xml'>",
                "${'freemarker.template.SimpleScalar'?new('x')}",
                "${text?api.length()}",
                "${text.class}")) {
            assertThatThrownBy(() -> render(text)).as(text).isInstanceOf(Rejection.class);
        }
    }

    @Test
    void endlessOutputAndRecursionAreRejected() {
        assertThatThrownBy(() -> render("<#list 1.. as i>" + "x".repeat(10_000) + "</#list>"))
                .hasMessageContaining("more than");
        assertThatThrownBy(() -> render("<#macro m><@m/></#macro><@m/>")).isInstanceOf(Rejection.class);
    }
}
