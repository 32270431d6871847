package io.fluxkeeper.core.binary;

import com.fasterxml.jackson.databind.Module;
import java.util.List;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/**
 * Finds the Jackson modules on the class path. The search reads files, so a client does it in advance: the first value
 * is usually converted on an event loop. Creating the modules and the mapper can wait, and most commands never need it.
 */
public final class JacksonModules {
    private static volatile @Nullable List<ServiceLoader.Provider<Module>> found;

    private JacksonModules() {}

    /** Blocks only the first time. */
    public static List<ServiceLoader.Provider<Module>> find() {
        List<ServiceLoader.Provider<Module>> providers = found;
        if (providers == null) {
            providers = search();
            found = providers;
        }
        return providers;
    }

    private static List<ServiceLoader.Provider<Module>> search() {
        try {
            return ServiceLoader.load(Module.class).stream().toList();
        } catch (ServiceConfigurationError foreignModule) {
            // The thread's context class loader has a different copy of Jackson, as the host of a plugin may.
            return ServiceLoader.load(Module.class, JacksonModules.class.getClassLoader()).stream()
                    .toList();
        }
    }
}
