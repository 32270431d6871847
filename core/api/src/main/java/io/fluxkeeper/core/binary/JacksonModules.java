package io.fluxkeeper.core.binary;

import com.fasterxml.jackson.databind.Module;
import java.util.List;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/**
 * Finds the Jackson modules on the class path. The search blocks on file I/O, so a client searches in advance.
 * Otherwise the search would run during the first JSON conversion, which usually happens on an event loop. This class
 * does not instantiate the modules or the mapper, because most commands never use them.
 */
public final class JacksonModules {
    private static volatile @Nullable List<ServiceLoader.Provider<Module>> found;

    private JacksonModules() {}

    /** Returns the module providers. The first call blocks while it searches; later calls return the cached result. */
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
            // The thread's context class loader has a different copy of Jackson, which can happen when this code runs
            // in a plugin. Search this class's own loader instead.
            return ServiceLoader.load(Module.class, JacksonModules.class.getClassLoader()).stream()
                    .toList();
        }
    }
}
