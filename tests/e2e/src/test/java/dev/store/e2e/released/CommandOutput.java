package dev.store.e2e.released;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSyntaxException;
import dev.store.harness.StoreCommand;

/**
 * The machine-readable result of one {@code store} command.
 *
 * @param command the command line without {@code store}
 * @param exitCode the exit code
 * @param output the JSON output
 */
record CommandOutput(String command, int exitCode, JsonElement output) {
    private static final Gson GSON =
            new GsonBuilder().disableHtmlEscaping().serializeNulls().create();

    /** Runs the command through the launcher, in a separate JVM. */
    static CommandOutput of(StoreCommand store, String command) {
        return of(command, store.shell("bin/store " + command + " -o json"));
    }

    static CommandOutput of(InProcessCommand store, String command) {
        return of(command, store.run(command + " -o json"));
    }

    private static CommandOutput of(String command, StoreCommand.Result result) {
        return new CommandOutput(
                command, result.exitCode(), json(result.output().strip()));
    }

    private static JsonElement json(String text) {
        try {
            return text.isEmpty() ? JsonNull.INSTANCE : JsonParser.parseString(text);
        } catch (JsonSyntaxException e) {
            // Usage errors and raw values are printed as plain text.
            return new JsonPrimitive(text);
        }
    }

    static CommandOutput parse(String line) {
        JsonObject all = JsonParser.parseString(line).getAsJsonObject();
        return new CommandOutput(
                all.get("command").getAsString(), all.get("exit_code").getAsInt(), all.get("output"));
    }

    String line() {
        JsonObject all = new JsonObject();
        all.addProperty("command", command);
        all.addProperty("exit_code", exitCode);
        all.add("output", output);
        return GSON.toJson(all);
    }
}
