package io.hearsay.perf;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import org.junit.jupiter.api.Test;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

class PackagesTest
{
    @Test
    void shouldHaveNoCyclesBetweenPackages()
    {
        ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);

        slices().matching("io.hearsay.(**)").should().beFreeOfCycles()
            .check(new ClassFileImporter().importPath("target/classes"));
    }
}
