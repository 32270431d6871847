package io.fluxkeeper.client.cli;

import io.fluxkeeper.client.FluxkeeperClient;
import io.fluxkeeper.client.RefusedException;
import io.fluxkeeper.core.znode.Acl;
import io.fluxkeeper.core.znode.Identity;
import io.fluxkeeper.core.znode.IdentityFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

@Command(
        name = "whoami",
        sortOptions = false,
        description = {
            "Prints the identities you are authenticated as, one per line. Warns on standard"
                    + " error if the ensemble allows anyone to write.",
            ""
        })
final class WhoAmICommand extends ServiceCommand {
    @Override
    int run(BlockingClient service) throws InterruptedException {
        FluxkeeperClient client = service.forReads();
        List<Identity> identities = service.await(client.whoAmI());
        for (Identity identity : identities) {
            print(
                    () -> IdentityFormat.format(identity),
                    () -> new JsonLine().put("scheme", identity.scheme()).put("id", identity.id()));
        }
        String open = environment().json() ? null : openAccessWarning(client, service);
        if (open != null) {
            environment().console().printError(open);
        }
        return Cli.OK;
    }

    /** Returns a warning if ACLs are not enforced or the root is open to everyone; otherwise null. */
    private static @Nullable String openAccessWarning(FluxkeeperClient client, BlockingClient service)
            throws InterruptedException {
        if (!service.await(AclWarnings.isEnforced(client))) {
            return AclWarnings.NOT_ENFORCED;
        }
        try {
            List<Acl> root = service.await(client.raw().acl("/")).acl();
            return root == null || root.contains(Acl.OPEN)
                    ? "anyone can create znodes under / and has full access to znodes without an ACL"
                    : null;
        } catch (RefusedException denied) {
            return null;
        }
    }
}
