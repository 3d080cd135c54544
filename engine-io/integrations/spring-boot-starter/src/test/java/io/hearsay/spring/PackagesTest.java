package io.hearsay.spring;

import java.util.Set;
import java.util.stream.Collectors;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import io.hearsay.internal.core.testing.ArchitectureRules;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfiguration;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Checks the architecture rules for the starter, which is not on the class path of the test for all other modules. */
class PackagesTest
{
    private static final String API = "io.hearsay.spring";
    private static final JavaClasses CLASSES = ArchitectureRules.mainClasses(API, "io.hearsay.internal.spring");

    @Test
    void shouldHaveOnlyAnnotationsAutoConfigurationsAndFrameworkAdaptersInPublicPackage()
    {
        final Set<String> adapters = CLASSES.stream()
            .filter(type -> type.getPackageName().equals(API) && type.isTopLevelClass())
            .filter(type -> !type.isInterface() && !type.isAnnotatedWith(AutoConfiguration.class))
            .map(JavaClass::getSimpleName).collect(Collectors.toSet());

        assertEquals(Set.of("HearsayCacheManager", "HearsayMetrics"), adapters);
    }

    @Test
    void shouldHaveNoCycles()
    {
        ArchitectureRules.checkCycles(CLASSES);
        ArchitectureRules.checkClassCycles(CLASSES);
    }
}
