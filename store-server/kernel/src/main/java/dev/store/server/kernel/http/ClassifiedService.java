package dev.store.server.kernel.http;

import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.store.server.kernel.admission.WorkClass;

/** An HTTP service whose routes have different classes of work. */
public interface ClassifiedService extends HttpService {
    /** The class of a request, whose body has not been read. It must not fail: the service reports a bad request once it is admitted. */
    WorkClass workClass(ServiceRequestContext request);
}
