package io.fluxkeeper.spring.config;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.convert.ConverterNotFoundException;

/**
 * Leaves a map or nested object unset if its znode is empty. Such a znode looks like an empty string until its first
 * child is created, and only the target type tells the two apart.
 */
final class EmptyZnodeHandler extends AbstractBindHandler {
    EmptyZnodeHandler(BindHandler parent) {
        super(parent);
    }

    @Override
    public @Nullable Object onFailure(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error) throws Exception {
        ConfigurationProperty property = context.getConfigurationProperty();
        boolean emptyZnode = property != null
                && "".equals(property.getValue())
                && property.getSource() != null
                && property.getSource().getUnderlyingSource() instanceof ZnodePropertySource;
        return emptyZnode && error instanceof ConverterNotFoundException
                ? null
                : super.onFailure(name, target, context, error);
    }
}
