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
 * Leaves a map or nested object unset, instead of failing to bind it, if its znode has no data and no children. An
 * empty znode is imported as an empty string, which Spring cannot convert to a map or object.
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
