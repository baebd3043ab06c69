package dev.store.cli.call;

import dev.store.api.v1.EvacuateRequest;
import dev.store.api.v1.EvacuateResponse;
import dev.store.api.v1.RegionDetachRequest;
import dev.store.api.v1.RegionDetachResponse;
import dev.store.api.v1.RegionImportRequest;
import dev.store.api.v1.RegionImportResponse;
import dev.store.api.v1.RegionPauseRequest;
import dev.store.api.v1.RegionPauseResponse;
import dev.store.api.v1.RegionStatusRequest;
import dev.store.api.v1.RegionStatusResponse;
import dev.store.api.v1.RemoveLinkRequest;
import dev.store.api.v1.RemoveLinkResponse;
import dev.store.api.v1.SetLinkRequest;
import dev.store.api.v1.SetLinkResponse;

/** The methods of {@code store.v1.Regions}. Repeating a write is safe, but a repeated removal would report that nothing is there. */
public final class RegionMethods {

    private static final String PATH = "/store.v1.Regions/";

    private RegionMethods() {}

    public static Method<RegionStatusRequest, RegionStatusResponse> status() {
        return new Method<>(PATH + "Status", RegionStatusResponse.parser(), Method.Effect.READ);
    }

    public static Method<SetLinkRequest, SetLinkResponse> setLink() {
        return new Method<>(PATH + "SetLink", SetLinkResponse.parser(), Method.Effect.IDEMPOTENT_WRITE);
    }

    public static Method<RemoveLinkRequest, RemoveLinkResponse> removeLink() {
        return new Method<>(PATH + "RemoveLink", RemoveLinkResponse.parser(), Method.Effect.WRITE);
    }

    public static Method<RegionImportRequest, RegionImportResponse> addImport() {
        return new Method<>(PATH + "Import", RegionImportResponse.parser(), Method.Effect.IDEMPOTENT_WRITE);
    }

    public static Method<RegionDetachRequest, RegionDetachResponse> detach() {
        return new Method<>(PATH + "Detach", RegionDetachResponse.parser(), Method.Effect.WRITE);
    }

    public static Method<RegionPauseRequest, RegionPauseResponse> pause() {
        return new Method<>(PATH + "Pause", RegionPauseResponse.parser(), Method.Effect.IDEMPOTENT_WRITE);
    }

    public static Method<EvacuateRequest, EvacuateResponse> evacuate() {
        return new Method<>(PATH + "Evacuate", EvacuateResponse.parser(), Method.Effect.IDEMPOTENT_WRITE);
    }
}
