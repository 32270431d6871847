package io.fluxkeeper.spring.config;

import com.ulisesbocchio.jasyptspringboot.EncryptablePropertySource;
import com.ulisesbocchio.jasyptspringboot.EncryptablePropertySourceConverter;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.env.PropertySource;
import org.springframework.util.ClassUtils;

/** Jasypt decrypts values by wrapping each property source at startup, so a new version of an import needs a new wrapper. */
final class JasyptWrappers {
    private static final boolean PRESENT = ClassUtils.isPresent(
            "com.ulisesbocchio.jasyptspringboot.EncryptablePropertySourceConverter",
            JasyptWrappers.class.getClassLoader());

    private JasyptWrappers() {}

    static PropertySource<?> unwrap(PropertySource<?> source) {
        return PRESENT ? Library.unwrap(source) : source;
    }

    static PropertySource<?> wrap(PropertySource<?> source, BeanFactory beans) {
        return PRESENT ? Library.wrap(source, beans) : source;
    }

    /** Loaded only if Jasypt is on the class path. */
    private static final class Library {
        static PropertySource<?> unwrap(PropertySource<?> source) {
            return source instanceof EncryptablePropertySource<?> wrapper ? unwrap(wrapper.getDelegate()) : source;
        }

        static PropertySource<?> wrap(PropertySource<?> source, BeanFactory beans) {
            EncryptablePropertySourceConverter converter = beans.getBeanProvider(
                            EncryptablePropertySourceConverter.class)
                    .getIfAvailable();
            return converter == null ? source : converter.makeEncryptable(source);
        }
    }
}
