package dev.store.server.keys.locks;

import dev.store.api.Limits;
import dev.store.api.v1.AccessKind;
import dev.store.api.v1.AwaitLatchRequest;
import dev.store.api.v1.AwaitLatchResponse;
import dev.store.api.v1.EnterBarrierRequest;
import dev.store.api.v1.EnterBarrierResponse;
import dev.store.api.v1.LeaveBarrierRequest;
import dev.store.api.v1.LeaveBarrierResponse;
import dev.store.api.v1.ListLocksRequest;
import dev.store.api.v1.LockRequest;
import dev.store.api.v1.LockResponse;
import dev.store.api.v1.LocksGrpc;
import dev.store.api.v1.ObserveLockRequest;
import dev.store.api.v1.ObserveLockResponse;
import dev.store.raft.Caller;
import dev.store.raft.access.NameRange;
import dev.store.raft.keyspace.request.Requests;
import dev.store.server.kernel.admission.WorkClass;
import dev.store.server.kernel.auth.Authorizer;
import dev.store.server.kernel.auth.MethodPermission;
import dev.store.server.kernel.grpc.ServiceMethods;
import dev.store.server.kernel.quota.Quotas;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.function.Function;

/** The {@code store.v1.Locks} service: validates requests and dispatches them. */
final class LockService implements BindableService {
    private final LockContext context;
    private final ObserveStreams observers;
    private final Quotas quotas;
    private final LockReads reads;
    private final LockHolderCalls holds;
    private final LatchCalls latches;

    LockService(LockContext context, ObserveStreams observers, Quotas quotas, Authorizer authorizer) {
        this.quotas = quotas;
        this.context = context;
        this.observers = observers;
        this.reads = new LockReads(context, authorizer);
        this.holds = new LockHolderCalls(context, reads);
        this.latches = new LatchCalls(context);
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new ServiceMethods(LocksGrpc.getServiceDescriptor(), Caller.STORE)
                .serve(LocksGrpc.getLockMethod(), write(request -> request.getName()), this::lock)
                .as(WorkClass.SUBSCRIPTION)
                .unary(LocksGrpc.getUnlockMethod(), write(request -> request.getName()), holds::unlock)
                .as(WorkClass.ADMINISTRATION)
                .unary(LocksGrpc.getVerifyMethod(), read(request -> request.getName()), reads::verify)
                .unary(LocksGrpc.getRenewLockMethod(), write(request -> request.getName()), holds::renew)
                .as(WorkClass.HEARTBEAT)
                .unary(LocksGrpc.getProclaimMethod(), write(request -> request.getName()), holds::proclaim)
                .serve(LocksGrpc.getObserveLockMethod(), read(request -> request.getName()), this::observe)
                .as(WorkClass.SUBSCRIPTION)
                .unary(LocksGrpc.getDescribeLockMethod(), read(request -> request.getName()), reads::describe)
                .unary(
                        LocksGrpc.getListLocksMethod(),
                        MethodPermission.readOrFilter(
                                AccessKind.ACCESS_KIND_LOCKS,
                                ListLocksRequest::getReadableOnly,
                                request -> NameRange.prefix(request.getPrefixBytes())),
                        reads::list)
                .serve(LocksGrpc.getEnterBarrierMethod(), write(request -> request.getName()), this::enterBarrier)
                .as(WorkClass.SUBSCRIPTION)
                .serve(LocksGrpc.getLeaveBarrierMethod(), write(request -> request.getName()), this::leaveBarrier)
                .as(WorkClass.SUBSCRIPTION)
                .unary(LocksGrpc.getCreateLatchMethod(), write(request -> request.getName()), latches::create)
                .unary(LocksGrpc.getCountDownMethod(), write(request -> request.getName()), latches::countDown)
                .serve(LocksGrpc.getAwaitLatchMethod(), read(request -> request.getName()), this::awaitLatch)
                .as(WorkClass.SUBSCRIPTION)
                .unary(LocksGrpc.getDeleteLatchMethod(), write(request -> request.getName()), latches::delete)
                .bound();
    }

    private static <Q> MethodPermission<Q> read(Function<Q, String> lockName) {
        return MethodPermission.read(AccessKind.ACCESS_KIND_LOCKS, request -> NameRange.of(lockName.apply(request)));
    }

    private static <Q> MethodPermission<Q> write(Function<Q, String> lockName) {
        return MethodPermission.write(AccessKind.ACCESS_KIND_LOCKS, request -> NameRange.of(lockName.apply(request)));
    }

    private void lock(Caller caller, LockRequest request, ServerCallStreamObserver<LockResponse> call) {
        new LockCall(LockRequests.lock(caller, request), context, call).start();
    }

    private void observe(
            Caller caller, ObserveLockRequest request, ServerCallStreamObserver<ObserveLockResponse> call) {
        quotas.countCallAsWatch(caller.namespace());
        observers.open(LockRequests.id(caller, request.getName()), call);
    }

    private void enterBarrier(
            Caller caller, EnterBarrierRequest request, ServerCallStreamObserver<EnterBarrierResponse> call) {
        LockId id = LockRequests.id(caller, request.getName());
        BarrierCommands.Party party = party(caller, id, request.getOwner(), request.getLeaseId(), request.getParties());
        new EnterBarrierCall(party, LockRequests.waitMs(request.getWaitMs()), context, call).start();
    }

    private void leaveBarrier(
            Caller caller, LeaveBarrierRequest request, ServerCallStreamObserver<LeaveBarrierResponse> call) {
        LockId id = LockRequests.id(caller, request.getName());
        BarrierCommands.Party party = party(caller, id, request.getOwner(), request.getLeaseId(), request.getParties());
        new LeaveBarrierCall(party, LockRequests.waitMs(request.getWaitMs()), context, call).start();
    }

    private static BarrierCommands.Party party(Caller caller, LockId id, String owner, long leaseId, int parties) {
        LockRequests.owner(owner);
        Requests.leaseId(leaseId);
        LockRequests.between("parties", parties, 1, Limits.BARRIER_PARTIES);
        return new BarrierCommands.Party(caller, id, owner, leaseId, parties, LockRequests.randomCall());
    }

    private void awaitLatch(
            Caller caller, AwaitLatchRequest request, ServerCallStreamObserver<AwaitLatchResponse> call) {
        LockId id = LockRequests.id(caller, request.getName());
        new AwaitLatchCall(id, LockRequests.waitMs(request.getWaitMs()), context, call).start();
    }
}
