package dev.store.cli.programs;

import com.google.protobuf.ByteString;
import dev.store.api.configuration.ConfigVersion;
import dev.store.api.discovery.ServiceInstance;
import dev.store.api.error.StoreException;
import dev.store.api.files.FileAccess;
import dev.store.api.files.InputFiles;
import dev.store.api.text.FileText;
import dev.store.cli.error.ExitCode;
import freemarker.cache.StringTemplateLoader;
import freemarker.core.InvalidReferenceException;
import freemarker.core.ParseException;
import freemarker.core.TemplateClassResolver;
import freemarker.template.Configuration;
import freemarker.template.SimpleObjectWrapper;
import freemarker.template.Template;
import freemarker.template.TemplateException;
import freemarker.template.TemplateExceptionHandler;
import freemarker.template.TemplateMethodModelEx;
import freemarker.template.TemplateModelException;
import freemarker.template.TemplateScalarModel;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A FreeMarker template that sees only Store's data: no Java objects, no files and no environment. Only this class uses
 * FreeMarker, which is on the class path of {@code store render} alone.
 */
final class FileTemplate {
    static final int MAX_TEMPLATE_BYTES = 1 << 20;
    static final int MAX_OUTPUT_CHARACTERS = 16 << 20;

    private static final SimpleObjectWrapper WRAPPER = new SimpleObjectWrapper(Configuration.VERSION_2_3_34);

    private final Template template;

    private FileTemplate(Template template) {
        this.template = template;
    }

    /** Reads and parses a template file. */
    static FileTemplate read(Path file) throws IOException {
        byte[] bytes;
        try {
            bytes = InputFiles.read(file, MAX_TEMPLATE_BYTES);
        } catch (NoSuchFileException e) {
            throw new IllegalArgumentException("template " + file + " does not exist", e);
        } catch (IOException e) {
            throw new IOException("cannot read the template " + file + ": " + FileAccess.readFailure(e), e);
        }
        String text;
        try {
            text = FileText.decode(ByteString.copyFrom(bytes));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("template " + file + ": " + e.getMessage(), e);
        }
        return parse(String.valueOf(file.getFileName()), text);
    }

    static FileTemplate parse(String name, String text) throws IOException {
        Configuration settings = new Configuration(Configuration.VERSION_2_3_34);
        settings.setObjectWrapper(WRAPPER);
        settings.setNewBuiltinClassResolver(TemplateClassResolver.ALLOWS_NOTHING_RESOLVER);
        settings.setTemplateLoader(new StringTemplateLoader());
        settings.setRecognizeStandardFileExtensions(false);
        settings.setInterpolationSyntax(Configuration.DOLLAR_INTERPOLATION_SYNTAX);
        settings.setTemplateExceptionHandler(TemplateExceptionHandler.RETHROW_HANDLER);
        settings.setAttemptExceptionReporter((error, environment) -> {});
        settings.setLogTemplateExceptions(false);
        settings.setShowErrorTips(false);
        settings.setTabSize(1);
        // The default would write the port 8080 as 8,080.
        settings.setNumberFormat("c");
        settings.setBooleanFormat("c");
        settings.setLocale(Locale.ROOT);
        settings.setOutputEncoding("UTF-8");
        try {
            return new FileTemplate(new Template(name, text, settings));
        } catch (ParseException e) {
            throw new IllegalArgumentException(
                    position(name, e.getLineNumber(), e.getColumnNumber()) + ": " + e.getEditorMessage(), e);
        } catch (StackOverflowError e) {
            throw new IllegalArgumentException("template " + name + " is nested too deeply", e);
        }
    }

    String render(Reading reading) {
        return render(functions(reading));
    }

    String render(Map<String, ?> model) {
        Output output = new Output();
        try {
            template.process(model, output);
            return output.text.toString();
        } catch (TemplateException e) {
            throw rejection(e);
        } catch (IOException e) {
            throw new Rejection("template " + template.getName() + " failed", String.valueOf(e.getMessage()));
        } catch (StackOverflowError e) {
            throw new Rejection("template " + template.getName() + " calls itself without end", "");
        }
    }

    private Rejection rejection(TemplateException e) {
        String position = position(template.getName(), e.getLineNumber(), e.getColumnNumber());
        if (e.getCause() instanceof StoreException outage) {
            throw outage;
        }
        if (e.getCause() instanceof Rejection cause) {
            return new Rejection(position + " failed", cause.text(), cause.exitCode());
        }
        if (e instanceof InvalidReferenceException && e.getBlamedExpressionString() != null) {
            // The expression is a part of the template, and quotes no value.
            return new Rejection(position + ": " + e.getBlamedExpressionString() + " has no value", "", ExitCode.NO);
        }
        return new Rejection(position + " failed", e.getMessageWithoutStackTop());
    }

    private static String position(String name, @Nullable Integer line, @Nullable Integer column) {
        return "template " + name + (line == null ? "" : ", line " + line + ", column " + column);
    }

    private static Map<String, TemplateMethodModelEx> functions(Reading reading) {
        return Map.of(
                "entry",
                function(
                        "entry(\"GROUP/NAME\")",
                        1,
                        (name, none) -> reading.entry(name).map(ConfigVersion::text)),
                "value",
                function(
                        "value(\"GROUP/NAME\") or value(\"GROUP/NAME\", \"KEY\")",
                        2,
                        (name, key) -> reading.entry(name).flatMap(version -> reading.value(version, key))),
                "key",
                function("key(\"KEY\")", 1, (key, none) -> reading.key(key)),
                "keys",
                function("keys(\"PREFIX\")", 1, (prefix, none) -> Optional.of(reading.keys(prefix))),
                "service",
                function(
                        "service(\"NAME\") or service(\"NAME\", \"TAG\")",
                        2,
                        (name, tag) -> Optional.of(reading.instances(name, tag).stream()
                                .map(FileTemplate::fields)
                                .toList())));
    }

    /** A function of one or two strings. The second is empty if it is left out. */
    private static TemplateMethodModelEx function(
            String usage, int maxArguments, BiFunction<String, String, Optional<?>> body) {
        return arguments -> {
            List<String> texts = new ArrayList<>();
            for (Object argument : arguments) {
                if (argument instanceof TemplateScalarModel text) {
                    texts.add(text.getAsString());
                }
            }
            if (texts.isEmpty() || texts.size() > maxArguments || texts.size() != arguments.size()) {
                throw new TemplateModelException("wrong arguments (expected: " + usage + ")");
            }
            try {
                return WRAPPER.wrap(body.apply(texts.get(0), texts.size() > 1 ? texts.get(1) : "")
                        .orElse(null));
            } catch (Rejection | IllegalArgumentException e) {
                // This adds the position in the template.
                throw new TemplateModelException(e.getMessage(), e);
            }
        };
    }

    private static Map<String, Object> fields(ServiceInstance instance) {
        Map<String, Object> fields = new TreeMap<>();
        fields.put("id", instance.id());
        fields.put("node", instance.node());
        fields.put("address", instance.address());
        fields.put("ports", instance.portsByName());
        if (instance.hasPort("")) {
            fields.put("port", instance.port());
            String host = instance.address().contains(":") ? "[" + instance.address() + "]" : instance.address();
            fields.put("endpoint", host + ":" + instance.port());
        }
        fields.put("weight", instance.weight());
        fields.put("version", instance.version());
        fields.put("zone", instance.zone());
        fields.put("region", instance.region());
        fields.put("tags", instance.tags());
        fields.put("metadata", new TreeMap<>(instance.metadata()));
        return fields;
    }

    /** Collects the output up to its limit. */
    private static final class Output extends Writer {
        private final StringBuilder text = new StringBuilder();

        @Override
        public void write(char[] characters, int offset, int length) throws IOException {
            if (length > MAX_OUTPUT_CHARACTERS - text.length()) {
                throw new IOException("its output has more than " + MAX_OUTPUT_CHARACTERS + " characters");
            }
            text.append(characters, offset, length);
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
