package dev.store.compat.kubernetes;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Fills the volumes of a pod from the objects in the API server, as a kubelet does. */
final class PodVolumes {
    private final ControlPlane plane = ControlPlane.shared();
    private final Manifest pod;
    private final String namespace;
    private final String address;

    PodVolumes(Manifest pod, String address) {
        this.pod = pod;
        this.namespace = pod.text("metadata.namespace");
        this.address = address;
    }

    /** Creates a container's mounts under {@code root}. A claim becomes a link to its directory in {@code claims}. */
    void mount(Manifest container, Path root, Path claims) throws IOException {
        for (Manifest mount : container.list("volumeMounts")) {
            Manifest volume = pod.at("spec").list("volumes").stream()
                    .filter(each -> each.text("name").equals(mount.text("name")))
                    .findFirst()
                    .orElseThrow();
            Path target = Files.createDirectories(Path.of(root + mount.text("mountPath")));
            if (volume.has("persistentVolumeClaim")) {
                String claim = read("persistentvolumeclaims", volume.text("persistentVolumeClaim.claimName"))
                        .text("metadata.name");
                Files.delete(target);
                Files.createSymbolicLink(target, Files.createDirectories(claims.resolve(claim)));
            }
            for (Manifest source :
                    volume.has("projected") ? volume.at("projected").list("sources") : List.of(volume)) {
                for (Map.Entry<String, String> file : files(source).entrySet()) {
                    Files.writeString(target.resolve(file.getKey()), file.getValue());
                }
            }
        }
    }

    private Map<String, String> files(Manifest source) {
        Map<String, String> files = new HashMap<>();
        if (source.has("configMap")) {
            select(source.at("configMap"), "configmaps")
                    .forEach((name, text) -> files.put(name, text.replace("0.0.0.0", address)));
        } else if (source.has("secret")) {
            select(source.at("secret"), "secrets")
                    .forEach((name, text) ->
                            files.put(name, new String(Base64.getDecoder().decode(text), StandardCharsets.UTF_8)));
        } else if (source.has("serviceAccountToken")) {
            Manifest token = source.at("serviceAccountToken");
            String audience =
                    token.has("audience") ? token.text("audience") : plane.api().url();
            files.put(token.text("path"), plane.token(namespace, pod.text("spec.serviceAccountName"), audience));
        } else if (source.has("downwardAPI")) {
            source.at("downwardAPI")
                    .list("items")
                    .forEach(item -> files.put(item.text("path"), pod.text(item.text("fieldRef.fieldPath"))));
        }
        return files;
    }

    private Map<String, String> select(Manifest source, String resource) {
        JsonObject data = read(resource, source.text(source.has("name") ? "name" : "secretName"))
                .at("data")
                .json()
                .getAsJsonObject();
        Map<String, String> files = new HashMap<>();
        if (source.has("items")) {
            source.list("items")
                    .forEach(item -> files.put(
                            item.text("path"), data.get(item.text("key")).getAsString()));
        } else {
            data.asMap().forEach((key, value) -> files.put(key, value.getAsString()));
        }
        return files;
    }

    private Manifest read(String resource, String name) {
        return new Manifest(plane.api().read("/api/v1/namespaces/" + namespace + "/" + resource + "/" + name));
    }
}
