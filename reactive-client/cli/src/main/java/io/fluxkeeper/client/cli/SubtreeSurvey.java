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
import org.jspecify.annotations.Nullable;
import reactor.core.Exceptions;

/**
 * Visits all znodes below one, with their stats: a page of children at a time, the deepest first. So it keeps some pages for each
 * level, however many znodes there are. For one thread.
 */
final class SubtreeSurvey {
    /** Pages that are asked for at the same time. */
    static final int PARALLEL = 16;

    /** Children in a page. */
    static final int PAGE = 1_000;

    private final FluxkeeperClient client;
    private final Visitor visitor;
    private final Deque<Section> open = new ArrayDeque<>();

    /** Filled by the client's event loop, which must never wait for a lock. */
    private final LinkedTransferQueue<Answer> answers = new LinkedTransferQueue<>();

    private int asked;
    private @Nullable Stat topStat;

    /** What is told of the znodes, on the thread that asked for them. */
    interface Visitor {
        /**
         * @param branch of the first level, in which it is, or which it is itself
         * @param stat null for one that this client may not read; what is below it is not visited
         */
        void onZnode(Branch branch, ZnodePath path, @Nullable Stat stat);

        /** Everything in it has been visited. */
        void onBranchEnd(Branch branch);
    }

    /** A znode of the first level with all below it. */
    static final class Branch {
        final ZnodePath path;
        long znodes;
        long bytes;
        private int sections;

        Branch(ZnodePath path) {
            this.path = path;
        }
    }

    /** Children of a znode behind a name. @param branch null for those of the first level */
    private record Section(
            ZnodePath parent,
            @Nullable String after,
            @Nullable Branch branch) {}

    private record Answer(
            Section section,
            ServerReply.@Nullable Listed page,
            @Nullable Throwable failure) {}

    SubtreeSurvey(FluxkeeperClient client, Visitor visitor) {
        this.client = client;
        this.visitor = visitor;
    }

    /**
     * Visits everything below the top. Znodes that come or go meanwhile are visited or not.
     *
     * @return the stat of the top
     * @throws NoNodeException if there is nothing
     */
    Stat run(ZnodePath top) throws InterruptedException {
        open.push(new Section(top, null, null));
        while (asked > 0 || !open.isEmpty()) {
            while (asked < PARALLEL && !open.isEmpty()) {
                ask(open.pop());
            }
            Answer answer = answers.take();
            asked--;
            take(answer, top);
        }
        return Objects.requireNonNull(topStat);
    }

    private void ask(Section section) {
        asked++;
        ChildrenSpec spec = new ChildrenSpec(section.parent, section.after, PAGE, false, Freshness.local());
        client.listPage(spec, false)
                .subscribe(
                        page -> answers.add(new Answer(section, page, null)),
                        failure -> answers.add(new Answer(section, null, failure)));
    }

    private void take(Answer answer, ZnodePath top) {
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
            topStat = page.stat(); // its first page comes before any other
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
            visitor.onZnode(branch, path, stat);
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
}
