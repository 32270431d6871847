package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.ChildrenSpec;
import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.Freshness;
import io.fluxkeeper.client.NoNodeException;
import io.fluxkeeper.core.protocol.ListedChild;
import io.fluxkeeper.core.protocol.ServerReply;
import io.fluxkeeper.core.znode.Stat;
import io.fluxkeeper.core.znode.ZnodePath;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.LinkedTransferQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.Exceptions;

/**
 * Walks a subtree depth-first. Each request fetches one page of a znode's children, with their stats. The walker keeps
 * a bounded number of pages in memory per tree level, however many znodes the subtree has. Not thread-safe.
 */
final class SubtreeWalker {
    /** The maximum number of page requests in flight. */
    static final int PARALLEL = 16;

    /** Children per page. */
    static final int PAGE = 1_000;

    private final FluxkeeperClient client;
    private final boolean withData;
    private final Visitor visitor;
    private final Deque<Section> open = new ArrayDeque<>();

    /**
     * Passes responses from the client's event loop to the walking thread. The queue is lock-free, because the event
     * loop must never block.
     */
    private final LinkedTransferQueue<PageResponse> answers = new LinkedTransferQueue<>();

    private int inFlight;
    private @Nullable Stat topStat;

    /** Receives the znodes, on the thread that runs the walk. */
    interface Visitor {
        /**
         * Called for each znode.
         *
         * @param branch the branch (a child of the subtree's root, with its descendants) that contains the znode
         * @param stat null if this client may not read the znode; its descendants are then skipped
         * @param data null unless the walk reads data, and the value fits into a page
         */
        void onZnode(Branch branch, ZnodePath path, @Nullable Stat stat, byte @Nullable [] data);

        /** Called when a child of the subtree's root and all of that child's descendants have been visited. */
        default void onBranchEnd(Branch branch) {}
    }

    /** A direct child of the walked subtree's root, together with all descendants of that child. */
    static final class Branch {
        final ZnodePath path;
        long znodes;
        long bytes;
        private int sections;

        Branch(ZnodePath path) {
            this.path = path;
        }
    }

    /**
     * One page to request: the children of {@code parent} whose names sort after {@code after}.
     *
     * @param branch the first-level branch that the children belong to; null if {@code parent} is the subtree's root
     */
    private record Section(
            ZnodePath parent,
            @Nullable String after,
            @Nullable Branch branch) {}

    private record PageResponse(
            Section section,
            ServerReply.@Nullable Listed page,
            @Nullable Throwable failure) {}

    SubtreeWalker(FluxkeeperClient client, boolean withData, Visitor visitor) {
        this.withData = withData;
        this.client = client;
        this.visitor = visitor;
    }

    /**
     * Visits all descendants of {@code top}. Znodes created or deleted during the walk may or may not be visited.
     *
     * @return the stat of {@code top}
     * @throws NoNodeException if {@code top} does not exist
     */
    Stat run(ZnodePath top) throws InterruptedException {
        open.push(new Section(top, null, null));
        while (inFlight > 0 || !open.isEmpty()) {
            while (inFlight < PARALLEL && !open.isEmpty()) {
                requestPage(open.pop());
            }
            PageResponse answer = answers.take();
            inFlight--;
            handleResponse(answer, top);
        }
        return Objects.requireNonNull(topStat);
    }

    private void requestPage(Section section) {
        inFlight++;
        ChildrenSpec spec = new ChildrenSpec(section.parent, section.after, PAGE, false, Freshness.local());
        client.raw()
                .listPage(spec, withData)
                .subscribe(
                        page -> answers.add(new PageResponse(section, page, null)),
                        failure -> answers.add(new PageResponse(section, null, failure)));
    }

    private void handleResponse(PageResponse answer, ZnodePath top) {
        Section section = answer.section;
        ServerReply.Listed page = answer.page;
        if (page != null) {
            visit(section, page);
        } else if (!(answer.failure instanceof NoNodeException) || section.parent.equals(top)) {
            throw Exceptions.propagate(Objects.requireNonNull(answer.failure));
        }
        Branch branch = section.branch;
        if (branch != null && --branch.sections == 0) {
            visitor.onBranchEnd(branch);
        }
    }

    private void visit(Section section, ServerReply.Listed page) {
        if (topStat == null) {
            topStat = page.stat(); // the first response is always for the subtree's root
        }
        List<ListedChild> children = page.children();
        if (page.more() && !children.isEmpty()) {
            push(new Section(section.parent, children.get(children.size() - 1).name(), section.branch));
        }
        for (ListedChild child : children) {
            ZnodePath path = section.parent.child(child.name());
            Branch branch = section.branch == null ? new Branch(path) : section.branch;
            Stat stat = child.stat();
            branch.znodes++;
            branch.bytes += stat == null ? 0 : stat.dataLength();
            visitor.onZnode(branch, path, stat, child.data());
            if (stat != null && stat.numChildren() > 0) {
                push(new Section(path, null, branch));
            } else if (section.branch == null) {
                visitor.onBranchEnd(branch);
            }
        }
    }

    private void push(Section section) {
        if (section.branch != null) {
            section.branch.sections++;
        }
        open.push(section);
    }

    /** Finds the descendants that an observation hides from this client, other than reserved znodes. */
    static void forEachUnreadable(FluxkeeperClient client, ZnodePath top, Consumer<ZnodePath> action)
            throws InterruptedException {
        new SubtreeWalker(client, false, (_, znode, stat, _) -> {
                    if (stat == null && !ReservedZnodes.contain(client.root(), znode)) {
                        action.accept(znode);
                    }
                })
                .run(top);
    }
}
