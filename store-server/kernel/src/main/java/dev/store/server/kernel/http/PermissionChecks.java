package dev.store.server.kernel.http;

import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.HttpResponseException;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.api.error.ErrorCode;
import dev.store.api.error.GrpcErrors;
import dev.store.api.error.StoreException;
import dev.store.api.v1.AccessMode;
import io.netty.util.AttributeKey;

/**
 * Makes HTTP routes fail closed. A route may respond with success only after a permission was checked for the request,
 * by a call through {@link AdapterCalls}, or after it has declared the request public.
 */
public final class PermissionChecks {
    private static final AttributeKey<Boolean> CHECKED = AttributeKey.valueOf(PermissionChecks.class, "checked");

    private PermissionChecks() {}

    /** Declares that the response to a request holds no stored data, and that anyone may have it. */
    public static void declarePublic(ServiceRequestContext request) {
        markChecked(request);
    }

    static void markChecked(ServiceRequestContext request) {
        request.setAttr(CHECKED, true);
    }

    /** Returns the response, but replaces a success with status 403 if no permission was checked. */
    static HttpResponse requireCheck(AdapterCalls calls, ServiceRequestContext request, HttpResponse response) {
        if (calls.authorizer().table().mode() == AccessMode.ACCESS_MODE_OFF || request.hasAttr(CHECKED)) {
            return response;
        }
        return response.mapHeaders(headers -> {
            if (headers.status().isSuccess() && !request.hasAttr(CHECKED)) {
                deny(calls, request);
            }
            return headers;
        });
    }

    private static void deny(AdapterCalls calls, ServiceRequestContext request) {
        StoreException denial = new StoreException(
                ErrorCode.PERMISSION_DENIED,
                "the request names nothing that a permission could be checked for (expected: a request that names its data)");
        calls.reportDenial(request, denial);
        if (calls.authorizer().table().mode() == AccessMode.ACCESS_MODE_ENFORCE) {
            throw HttpResponseException.of(
                    HttpErrors.response(GrpcErrors.toGrpc(denial).getStatus()));
        }
    }
}
