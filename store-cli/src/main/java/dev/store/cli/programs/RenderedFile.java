package dev.store.cli.programs;

import dev.store.api.files.FileAccess;
import dev.store.api.files.PrivateFiles;
import dev.store.cli.command.Context;
import dev.store.cli.command.StreamCommand;
import dev.store.cli.print.Json;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The destination of {@code store render}: writes a candidate, checks it, renames it, and reloads the program. */
final class RenderedFile implements Destination<byte[]> {
    private final Path path;
    private final Function<Reading, String> content;
    private final @Nullable ShellCommand check;
    private final @Nullable ShellCommand reload;
    private final Context context;
    private final boolean json;

    /** Whether the file's state has been printed. After that, only changes are. */
    private boolean announced;

    RenderedFile(
            Path path,
            Function<Reading, String> content,
            @Nullable ShellCommand check,
            @Nullable ShellCommand reload,
            StreamCommand command) {
        this.path = path;
        this.content = content;
        this.check = check;
        this.reload = reload;
        this.context = command.context;
        this.json = command.cluster.json();
    }

    @Override
    public boolean hasEarlierState() {
        return Files.exists(path);
    }

    @Override
    public byte[] compute(Reading reading) {
        return content.apply(reading).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public boolean apply(byte[] wanted, boolean secret) throws InterruptedException {
        try {
            // A link may point elsewhere by now.
            TargetFile file = TargetFile.at(path);
            boolean exposed = secret && file.isOpenToAll();
            boolean changed = exposed || !file.has(wanted);
            if (changed) {
                replace(file, wanted, secret);
            }
            if (exposed) {
                UpdateOptions.log(context)
                        .accept(
                                path
                                        + " holds a secret, so only its owner can read it now; to admit a group, use chmod g+r");
            }
            boolean reloads = reload != null && Files.exists(file.reloadMarker());
            if (reload != null && reloads) {
                reload.reload(file.path());
                Files.deleteIfExists(file.reloadMarker());
            }
            if (changed || reloads || !announced) {
                announce(changed, reloads);
            }
            return true;
        } catch (ClosedByInterruptException e) {
            throw new InterruptedException();
        } catch (IOException e) {
            throw new Rejection("cannot update " + path + ": " + describe(e), "");
        }
    }

    static String describe(IOException e) {
        return e instanceof AccessDeniedException denied
                ? FileAccess.denial(Path.of(denied.getFile()))
                : String.valueOf(e.getMessage());
    }

    private void replace(TargetFile file, byte[] wanted, boolean secret) throws IOException, InterruptedException {
        try {
            file.writeCandidate(wanted, secret);
            if (check != null) {
                check.check(file.candidate());
            }
            if (reload != null) {
                PrivateFiles.write(file.reloadMarker(), new byte[0]);
            }
            file.replaceWithCandidate();
        } finally {
            Files.deleteIfExists(file.candidate());
        }
    }

    private void announce(boolean changed, boolean reloaded) {
        announced = true;
        try {
            context.println(
                    json
                            ? new Json()
                                    .object()
                                    .field("file", path.toString())
                                    .field("changed", changed)
                                    .field("reloaded", reloaded)
                                    .endObject()
                                    .take()
                            : (changed ? "wrote " + path : path + " is current") + (reloaded ? ", reloaded" : ""));
            context.out().flush();
        } catch (IOException e) {
            // A log that nobody reads any more is no reason to reject a version.
        }
    }
}
